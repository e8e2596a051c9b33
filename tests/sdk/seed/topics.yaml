topics:
  orders: { partitions: 2 }
