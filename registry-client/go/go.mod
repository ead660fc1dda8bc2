module serviceregistry.io/registry

go 1.27
