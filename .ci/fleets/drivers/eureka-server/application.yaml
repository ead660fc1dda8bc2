# A server that stands alone, until it is given other peers than itself.
spring.main.banner-mode: "off"
server.address: 127.0.0.1
eureka:
  instance.hostname: ${server.address}
  client:
    register-with-eureka: false
    fetch-registry: false
    service-url.defaultZone: http://${server.address}:${server.port}/eureka/
