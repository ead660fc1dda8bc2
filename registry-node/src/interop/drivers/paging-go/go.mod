module interop/paging

go 1.27

require serviceregistry.io/registry v0.0.0

replace serviceregistry.io/registry => ../../../../../registry-client/go
