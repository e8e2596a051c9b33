module compat.example/compattest

go 1.19
