module orders

go 1.19

require (
	compat.example/compattest v0.0.0
	github.com/Shopify/sarama v1.22.1
)

replace compat.example/compattest => ../../sdk/go
