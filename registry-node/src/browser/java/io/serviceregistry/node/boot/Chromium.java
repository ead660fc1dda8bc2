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

/** The Chromium of this machine, and what goes wrong on the pages that it shows. Used by one thread. */
final class Chromium implements AutoCloseable {
    private static final Path SCREENSHOTS = Path.of("target", "ui-screenshots");
    private static final double PATIENCE_MILLIS = 60_000;

    private final Playwright playwright;
    private final Browser browser;
    private final List<String> troubles = new ArrayList<>();

    Chromium() {
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new LaunchOptions().setExecutablePath(executable()).setArgs(List.of("--no-sandbox")));
    }

    private static Path executable() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.of("chromium", "chromium-browser", "google-chrome")
                .flatMap(name -> Stream.of(path.split(File.pathSeparator)).map(directory -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no Chromium on the PATH: " + path));
    }

    /** A page with a profile of its own. What it complains of, such as a breach of its policy, is kept. */
    Page open(ColorScheme scheme, int width, String address) {
        Page page = browser.newContext(
                        new Browser.NewContextOptions().setColorScheme(scheme).setViewportSize(width, 900))
                .newPage();
        page.setDefaultTimeout(PATIENCE_MILLIS);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") || message.type().equals("warning")) {
                troubles.add(message.text());
            }
        });
        page.onPageError(troubles::add);
        page.navigate(address);
        return page;
    }

    Page open(String address) {
        return open(ColorScheme.LIGHT, 1400, address);
    }

    /** What pages have complained of since this was called the last time. */
    List<String> troubles() {
        List<String> all = List.copyOf(troubles);
        troubles.clear();
        return all;
    }

    /** For people to look at: narrow and wide, dark and light. The page is left wide and light. */
    static void picture(Page page, String name) {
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
