# Prometheus scrape targets for three nodes: their HTTP ports.
- targets: ["n1:7501", "n2:7502", "n3:7503"]
