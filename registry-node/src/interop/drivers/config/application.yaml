spring.application.name: shop
spring.main.banner-mode: "off"
spring.main.keep-alive: true
# The watch blocks on one prefix after another, so the default of 55 s would delay a refresh by minutes.
spring.cloud.consul.config.watch.wait-time: 1
