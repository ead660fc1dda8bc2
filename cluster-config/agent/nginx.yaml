# Registers the nginx container of `docker compose --profile agent up --build`.
services:
  - service: nginx
    endpoint: http://nginx:80
    checks:
      - http: /
        interval: 2s
