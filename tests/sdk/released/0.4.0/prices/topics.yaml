topics: {prices: {partitions: 6}}
