package io.serviceregistry.spring.payment;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** A test application that other services call. It contains no registry-specific code. */
@SpringBootApplication
@RestController
public class PaymentApplication {

    /** Returns a text with the order and the address of the instance that charged it. */
    @GetMapping("/charges/{order}")
    public String charge(@PathVariable("order") String order, @RequestHeader("Host") String self) {
        return order + " charged by " + self;
    }
}
