# Spring Cloud's defaults, except that the 30 s intervals are shortened to 1 s.
spring.main.banner-mode: "off"
# The load balancer's cache would delay changes by another 35 s.
spring.cloud.loadbalancer.cache.enabled: false
logging.level.com.netflix.discovery.DiscoveryClient: warn
---
spring.config.activate.on-profile: eureka
spring.cloud.consul.enabled: false
eureka:
  client:
    registry-fetch-interval-seconds: 1
    instance-info-replication-interval-seconds: 1
  instance:
    hostname: ${server.address}
    ip-address: ${server.address}
    lease-renewal-interval-in-seconds: 1
    lease-expiration-duration-in-seconds: ${fleet.ttl}
---
spring.config.activate.on-profile: consul-http | consul-ttl
eureka.client.enabled: false
management.health.livenessstate.enabled: true
spring.cloud.consul.discovery:
  hostname: ${server.address}
  health-check-interval: 1s
  query-passing: true
---
spring.config.activate.on-profile: consul-ttl
spring.cloud.consul.discovery.heartbeat:
  enabled: true
  ttl: ${fleet.ttl}s
  interval-ratio: 0.1
