module example.com/proxy

go 1.27

require serviceregistry.io/registry v0.0.0

replace serviceregistry.io/registry => ../../../go
