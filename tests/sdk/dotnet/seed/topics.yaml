topics:
  prices: { partitions: 3 }
files:
  prices.csv: { keyField: product }
