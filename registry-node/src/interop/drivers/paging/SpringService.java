package interop;

import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Registers with the starter, and exits with a failure when its input ends. */
@EnableAutoConfiguration
public class SpringService {
    public static void main(String[] arguments) throws IOException {
        var context = SpringApplication.run(SpringService.class, arguments);
        System.in.read();
        System.exit(SpringApplication.exit(context, () -> 3));
    }
}
