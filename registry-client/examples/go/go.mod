module example.com/registry-client

go 1.19
