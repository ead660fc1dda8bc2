# A web server on this machine. reference.yaml describes all keys.
services:
  - service: web
    endpoint: http://127.0.0.1:8080
    checks:
      - http: /
        interval: 5s
