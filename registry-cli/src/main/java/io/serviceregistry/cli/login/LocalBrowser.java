package io.serviceregistry.cli.login;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The program that shows a URL in the user's browser. */
public record LocalBrowser(String program) {
    /** Returns empty over SSH or without a display, where the user's browser is on another machine. */
    public static Optional<LocalBrowser> find(Function<String, Optional<String>> environment) {
        if (isAnySet(environment, "SSH_CONNECTION", "SSH_TTY")) {
            return Optional.empty();
        }
        Optional<String> chosen = environment.apply("BROWSER");
        if (chosen.isPresent()) {
            return chosen.map(LocalBrowser::new);
        }
        if (System.getProperty("os.name", "").startsWith("Mac")) {
            return Optional.of(new LocalBrowser("open"));
        }
        return isAnySet(environment, "DISPLAY", "WAYLAND_DISPLAY")
                ? Optional.of(new LocalBrowser("xdg-open"))
                : Optional.empty();
    }

    /** Returns false if the program cannot be started. Does not wait for it, because it may run as long as the browser. */
    public boolean open(URI page) {
        try {
            new ProcessBuilder(program, page.toASCIIString())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start()
                    .getOutputStream()
                    .close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isAnySet(Function<String, Optional<String>> environment, String... names) {
        return Stream.of(names).map(environment).anyMatch(Optional::isPresent);
    }
}
