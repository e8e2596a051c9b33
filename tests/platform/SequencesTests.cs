namespace Compat.Platform.Tests;

public class SequencesTests
{
    [Theory]
    [InlineData(int.MinValue)]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(int.MaxValue)]
    public void Drop_and_Limit_give_the_results_of_Skip_and_Take(int count)
    {
        string[] list = ["a", "b", "c"];
        foreach (IEnumerable<string> items in new[] { list, list.Where(_ => true) })
        {
            Assert.Equal(items.Skip(count), items.Drop(count));
            Assert.Equal(items.Take(count), items.Limit(count));
        }
    }

    [Fact]
    public void Limit_requests_no_item_after_its_last()
    {
        int requested = 0;

        Assert.Equal([1, 2], Enumerable.Range(0, 9).Select(_ => ++requested).Limit(2));
        Assert.Equal(2, requested);
    }
}
