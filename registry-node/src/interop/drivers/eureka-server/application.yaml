# A standalone Eureka server. Override defaultZone to give it peers.
spring.main.banner-mode: "off"
server.address: 127.0.0.1
eureka:
  instance.hostname: ${server.address}
  client:
    register-with-eureka: false
    fetch-registry: false
    service-url.defaultZone: http://${server.address}:${server.port}/eureka/
