using Compat.Log.Timing;
using CsCheck;

namespace Compat.Log.Tests.Timing;

public class DeadlineHeapTests
{
    [Fact]
    public void Items_are_due_in_the_order_of_their_times_and_then_of_their_setting()
    {
        var heap = new DeadlineHeap<Item>();
        var items = Enumerable.Range(0, 4).Select(_ => new Item()).ToArray();
        heap.Set(items[0], 30);
        heap.Set(items[1], 10);
        heap.Set(items[2], 20);
        heap.Set(items[3], 10);

        Assert.Equal(10, heap.NextDueAt);
        Assert.Equal([items[1], items[3], items[2]], TakeAll(heap, 29));
        Assert.False(heap.TryTakeDue(29, out _));
        Assert.True(items[0].IsSet);
    }

    [Fact]
    public void An_item_that_is_moved_is_due_once_at_its_new_time()
    {
        var heap = new DeadlineHeap<Item>();
        var item = new Item();
        heap.Set(item, 10);
        heap.Set(item, 50);

        Assert.Empty(TakeAll(heap, 49));
        Assert.Equal([item], TakeAll(heap, 50));
        Assert.Empty(TakeAll(heap, 100));
    }

    [Fact]
    public void The_heap_agrees_with_a_sorted_list_whatever_is_set_moved_and_taken_away() =>
        Gen.Select(Gen.Int[0, 19], Gen.Int[0, 2], Gen.Int[0, 50]).List[0, 200].ForAll(steps =>
        {
            var heap = new DeadlineHeap<Item>();
            var items = Enumerable.Range(0, 20).Select(_ => new Item()).ToArray();
            var model = new List<(long Due, int Order, Item Item)>();
            int order = 0;
            foreach ((int which, int what, int due) in steps)
            {
                model.RemoveAll(entry => what < 2 && ReferenceEquals(entry.Item, items[which]));
                switch (what)
                {
                    case 0:
                        heap.Set(items[which], due);
                        model.Add((due, order++, items[which]));
                        break;
                    case 1:
                        heap.Cancel(items[which]);
                        break;
                    default:
                        var expected = model.Where(entry => entry.Due <= due).OrderBy(entry => entry.Due).ThenBy(entry => entry.Order);
                        Assert.Equal(expected.Select(entry => entry.Item), TakeAll(heap, due));
                        model.RemoveAll(entry => entry.Due <= due);
                        break;
                }

                Assert.Equal(model.Count, heap.Count);
                Assert.Equal(model.Count == 0 ? long.MaxValue : model.Min(entry => entry.Due), heap.NextDueAt);
            }
        });

    private static List<Item> TakeAll(DeadlineHeap<Item> heap, long now)
    {
        var taken = new List<Item>();
        while (heap.TryTakeDue(now, out Item? item))
        {
            taken.Add(item);
        }

        return taken;
    }

    private sealed class Item : Scheduled;
}
