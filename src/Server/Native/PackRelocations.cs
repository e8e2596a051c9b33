using System;
using System.IO;
using System.Linq;
using System.Text;
using Microsoft.Build.Framework;
using Microsoft.Build.Utilities;

/// <summary>
/// A build step between the native compiler and the linker, for Linux x64. It hands the pointers in the type data from the loader to Relocation.c.
/// MSBuild compiles this file for .NET Standard 2.0. Running the step again changes nothing.
/// </summary>
public sealed class PackRelocations : Task
{
    // R_X86_64_64 makes the loader write an address. With R_X86_64_GOTOFF64, the linker writes a distance and the loader does nothing.
    private const uint Absolute = 1;
    private const uint FromOffsetTable = 25;

    // The layout of ELF64: positions in the file header, in a section header and in a relocation.
    private const int FileSections = 0x28, FileSectionCount = 0x3C, FileNameSection = 0x3E;
    private const int SectionBytes = 64, SectionOffset = 24, SectionSize = 32, SectionTarget = 44;
    private const int RelocationBytes = 24, RelocationType = 8;
    private const int WordBytes = 8;

    /// <summary>The compiler's output, which is changed in place.</summary>
    [Required]
    public string ObjectFile { get; set; }

    /// <summary>The C file that receives the bitmap of the pointers.</summary>
    [Required]
    public string BitmapFile { get; set; }

    public override bool Execute()
    {
        byte[] file = File.ReadAllBytes(ObjectFile);
        int Read(int position) => checked((int)BitConverter.ToInt64(file, position));
        int Section(int index) => Read(FileSections) + (index * SectionBytes);
        int names = Read(Section(BitConverter.ToUInt16(file, FileNameSection)) + SectionOffset);
        bool HasName(int section, string name) => Encoding.ASCII.GetString(file, names + BitConverter.ToInt32(file, section), name.Length + 1) == name + '\0';

        int relocations = Enumerable.Range(0, BitConverter.ToUInt16(file, FileSectionCount)).Select(Section).Single(section => HasName(section, ".rela.data"));
        int data = Section(BitConverter.ToInt32(file, relocations + SectionTarget));
        byte[] bitmap = new byte[(Read(data + SectionSize) / WordBytes / 8) + 1];
        int start = Read(relocations + SectionOffset), end = start + Read(relocations + SectionSize);
        for (int entry = start; entry < end; entry += RelocationBytes)
        {
            // A pointer that is not aligned has no bit, so it stays with the loader.
            int word = Math.DivRem(Read(entry), WordBytes, out int misalignment);
            if (BitConverter.ToUInt32(file, entry + RelocationType) is Absolute or FromOffsetTable && misalignment == 0)
            {
                BitConverter.GetBytes(FromOffsetTable).CopyTo(file, entry + RelocationType);
                bitmap[word / 8] |= (byte)(1 << (word % 8));
            }
        }

        // The linker defines __start_NAME and __stop_NAME for a section whose name has no dot.
        if (HasName(data, ".data"))
        {
            BitConverter.GetBytes(BitConverter.ToInt32(file, data) + 1).CopyTo(file, data);
        }

        File.WriteAllBytes(ObjectFile, file);
        File.WriteAllText(BitmapFile, $"const unsigned char compat_pointers[] = {{{string.Join(",", bitmap)}}};\n");
        return true;
    }
}
