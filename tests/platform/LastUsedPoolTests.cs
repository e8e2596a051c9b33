using Compat.Platform.Network;

namespace Compat.Platform.Tests;

public class LastUsedPoolTests
{
    private readonly LastUsedPool _pool = new();

    [Fact]
    public void The_array_that_came_back_last_is_given_out_first_whichever_thread_asks()
    {
        byte[] first = _pool.Rent(1_000_000);
        byte[] last = _pool.Rent(1_000_000);
        _pool.Return(first);
        _pool.Return(last);

        byte[]? rented = null;
        var other = new Thread(() => rented = _pool.Rent(600_000));
        other.Start();
        other.Join();

        Assert.Same(last, rented);
        Assert.Same(first, _pool.Rent(1 << 20));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(LastUsedPool.LeastBytes / 2)]
    [InlineData((LastUsedPool.LeastBytes / 2) + 1)]
    [InlineData(LastUsedPool.LeastBytes + 1)]
    [InlineData(LastUsedPool.MostBytes)]
    [InlineData(LastUsedPool.MostBytes + 1)]
    public void An_array_is_large_enough_each_time_it_is_used(int bytes)
    {
        for (int round = 0; round < 3; round++)
        {
            byte[] array = _pool.Rent(bytes);
            Assert.True(array.Length >= bytes);
            _pool.Return(array);
        }
    }

    [Fact]
    public void Arrays_that_nobody_needs_are_let_go()
    {
        byte[][] arrays = [_pool.Rent(1_000_000), _pool.Rent(1_000_000)];
        Array.ForEach(arrays, array => _pool.Return(array));
        _pool.Trim();
        byte[] needed = _pool.Rent(1_000_000);
        _pool.Return(needed);

        _pool.Trim();

        Assert.True(arrays.Contains(_pool.Rent(1_000_000)));
        Assert.False(arrays.Contains(_pool.Rent(1_000_000)));
    }

    [Fact]
    public void No_more_than_a_few_are_kept()
    {
        byte[][] arrays = [.. Enumerable.Range(0, LastUsedPool.Limit + 1).Select(_ => _pool.Rent(LastUsedPool.LeastBytes))];
        foreach (byte[] array in arrays)
        {
            _pool.Return(array);
        }

        byte[][] again = [.. Enumerable.Range(0, arrays.Length).Select(_ => _pool.Rent(LastUsedPool.LeastBytes))];
        Assert.Equal(LastUsedPool.Limit, again.Intersect(arrays).Count());
    }
}
