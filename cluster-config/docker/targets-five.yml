# Prometheus scrape targets for five nodes: their HTTP ports.
- targets: ["n1:7501", "n2:7502", "n3:7503", "n4:7504", "n5:7505"]
