package io.serviceregistry.node.boot;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType.LaunchOptions;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Page.ScreenshotOptions;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.ColorScheme;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Drives the installed Chromium, and collects the errors of its pages. Not thread-safe. */
final class Chromium implements AutoCloseable {
    private static final Path SCREENSHOTS = Path.of("target", "ui-screenshots");
    private static final double TIMEOUT_MILLIS = 60_000;

    /** Differs from UTC all year, so that a time in the wrong zone fails a test. */
    private static final String TIME_ZONE = "Asia/Kolkata";

    private final Playwright playwright;
    private final Browser browser;
    private final List<String> errors = new ArrayList<>();

    Chromium() {
        this("");
    }

    /** Starts a browser that connects all host names below {@code .test} to the given {@code host:port}, like a TCP load balancer. */
    Chromium(String testDomainTarget) {
        this(testDomainTarget.isEmpty() ? List.of() : List.of("--host-resolver-rules=MAP *.test " + testDomainTarget));
    }

    /** Starts a browser with additional command-line options. */
    Chromium(List<String> options) {
        List<String> arguments = new ArrayList<>(List.of("--no-sandbox", "--no-proxy-server"));
        arguments.addAll(options);
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new LaunchOptions().setExecutablePath(executable()).setArgs(arguments));
    }

    private static Path executable() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.of("chromium", "chromium-browser", "google-chrome")
                .flatMap(name -> Stream.of(path.split(File.pathSeparator)).map(directory -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no Chromium on the PATH: " + path));
    }

    /** Opens a page in a new profile, and records its errors, such as Content-Security-Policy violations. */
    Page open(ColorScheme scheme, int width, String address) {
        Page page = browser.newContext(new Browser.NewContextOptions()
                        .setTimezoneId(TIME_ZONE)
                        .setColorScheme(scheme)
                        .setViewportSize(width, 900))
                .newPage();
        page.setDefaultTimeout(TIMEOUT_MILLIS);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") || message.type().equals("warning")) {
                errors.add(message.text());
            }
        });
        page.onPageError(errors::add);
        page.navigate(address);
        return page;
    }

    Page open(String address) {
        return open(ColorScheme.LIGHT, 1400, address);
    }

    /** Returns and clears the recorded errors. */
    List<String> errors() {
        List<String> all = List.copyOf(errors);
        errors.clear();
        return all;
    }

    /** Saves narrow and wide screenshots in both themes. Leaves the page wide and light. */
    static void saveScreenshots(Page page, String name) {
        for (int width : List.of(390, page.viewportSize().width)) {
            page.setViewportSize(width, page.viewportSize().height);
            for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
                page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
                String file = (name + '-' + width + '-' + scheme + ".png").toLowerCase(Locale.ROOT);
                page.screenshot(new ScreenshotOptions().setPath(SCREENSHOTS.resolve(file)));
            }
        }
    }

    void closePages() {
        List.copyOf(browser.contexts()).forEach(each -> each.close());
    }

    @Override
    public void close() {
        browser.close();
        playwright.close();
    }
}
