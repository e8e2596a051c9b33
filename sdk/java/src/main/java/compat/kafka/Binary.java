package compat.kafka;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Properties;

/** Finds the program. The one in a platform jar is unpacked into the user's cache. */
final class Binary {
    private Binary() {
    }

    static String find() {
        String override = System.getenv("COMPAT_BINARY");
        if (override != null && !override.isEmpty()) {
            return override;
        }
        try {
            return unpack(system() + "-" + architecture()).toString();
        } catch (IOException error) {
            throw new CompatException("Cannot unpack compat: " + error + ". Set XDG_CACHE_HOME to a writable folder.", error);
        }
    }

    private static Path unpack(String platform) throws IOException {
        String folder = "/compat-kafka/" + platform + "/";
        Properties description = describe(folder, "compat-kafka-" + platform);
        String name = description.getProperty("file");
        Path binary = cache().resolve(description.getProperty("sha256")).resolve(name);
        if (Files.isExecutable(binary)) {
            return binary;
        }

        // Several JVMs may unpack at once, and none may run a partial file.
        Path partial = Files.createTempFile(Files.createDirectories(binary.getParent()), name, ".partial");
        try (InputStream content = Binary.class.getResourceAsStream(folder + name)) {
            Files.copy(content, partial, StandardCopyOption.REPLACE_EXISTING);
            if (!partial.toFile().setExecutable(true)) {
                throw new IOException(partial + " cannot be made executable");
            }
            Files.move(partial, binary, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException error) {
            Files.deleteIfExists(partial);
            // Windows cannot replace a binary that another JVM has just started.
            if (!Files.isExecutable(binary)) {
                throw error;
            }
        }
        return binary;
    }

    private static Properties describe(String folder, String artifact) throws IOException {
        Properties description = new Properties();
        try (InputStream content = Binary.class.getResourceAsStream(folder + "binary.properties")) {
            if (content == null) {
                throw new CompatException(artifact + " is not on the class path. Add it as a test dependency. "
                        + "If this platform has no jar, set COMPAT_BINARY to the path of compat.");
            }
            description.load(content);
        }

        // The module path gives no version. The server's protocol is checked in any case.
        String version = Binary.class.getPackage().getImplementationVersion();
        String found = description.getProperty("version");
        if (version != null && !version.equals(found)) {
            throw new CompatException(
                    artifact + " has version " + found + ", but compat-kafka has " + version + ". Use the same version of both.");
        }
        return description;
    }

    private static Path cache() {
        String folder = System.getenv("XDG_CACHE_HOME");
        if (folder == null || folder.isEmpty()) {
            return Path.of(System.getProperty("user.home"), ".cache", "compat-kafka");
        }
        return Path.of(folder, "compat-kafka");
    }

    private static String system() throws IOException {
        String name = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        if (name.startsWith("mac")) {
            return "osx";
        }
        if (name.startsWith("windows")) {
            return "win";
        }
        if (name.equals("linux") && Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1).contains("/ld-musl-")) {
            return "linux-musl";
        }
        return name;
    }

    private static String architecture() {
        String name = System.getProperty("os.arch");
        return switch (name) {
            case "amd64", "x86_64" -> "x64";
            case "aarch64" -> "arm64";
            default -> name;
        };
    }
}
