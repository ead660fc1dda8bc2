package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.util.List;

/** Finds elements of the web UI. */
final class UiLocators {
    /** Selects the table bodies of a page, except those that accompany its main list and repeat its names. */
    static final String TBODY =
            "table:not([aria-label=History], [aria-label=Rollout], [aria-label^=Lost], [aria-label^=Mass], [aria-label^=Consumers]) tbody";

    private UiLocators() {}

    /** Clicks a link and waits for the page with that heading, so that later assertions cannot match the previous page. */
    static void follow(Page page, String name) {
        page.getByRole(AriaRole.LINK, named(name)).first().click();
        assertThat(page.locator("h1")).hasText(name);
    }

    /** Returns the routes of all pages and tabs that the UI declares, for a namespace with the given service, instance and host. */
    static List<String> allRoutes(Page page, String namespace, String service, String id, String host) {
        List<?> routes = (List<?>) page.evaluate("""
                async ([namespace, service, id, host]) => {
                  const {SERVICE_TABS, TOP_LEVEL_PAGES, to, toTab, toWith} = await import('/ui/route.js');
                  return [...TOP_LEVEL_PAGES.map(each => to(each, namespace)), ...[...SERVICE_TABS.keys()].map(tab => toTab({namespace, service}, tab)),
                    to('services', namespace, service, id), toWith({host}, 'hosts', namespace), toWith({q: service}, 'search', namespace)];
                }""", List.of(namespace, service, id, host));
        return routes.stream().map(String.class::cast).toList();
    }

    /** Loads a route in a new document, and waits until the page has its data. */
    static void load(Page page, String route) {
        page.evaluate("route => history.replaceState(null, '', route)", route);
        page.reload();
        assertThat(page.locator(".connection")).containsText("Live from");
        assertThat(page.locator("h1")).isVisible();
        assertThat(page.locator("main")).not().containsText("Loading");
    }

    /** Opens a tab of a service's page, and waits until it is shown. */
    static void openTab(Page page, String name) {
        Locator tab = page.getByLabel("Tabs", exactly()).getByText(name);
        tab.click();
        assertThat(tab).hasAttribute("aria-current", "page");
    }

    static void submit(Page page) {
        page.locator("dialog button[type=submit]").click();
    }

    static void drainDespiteOutage(Page page) {
        page.getByLabel("I accept this outage").check();
        submit(page);
    }

    static Locator row(Page page, String name) {
        return page.locator(TBODY + " tr")
                .filter(new Locator.FilterOptions()
                        .setHas(page.getByText(name, new Page.GetByTextOptions().setExact(true))));
    }

    static Locator tile(Page page, String label) {
        return page.locator(".tile")
                .filter(new Locator.FilterOptions().setHasText(label))
                .first();
    }

    static Page.GetByLabelOptions exactly() {
        return new Page.GetByLabelOptions().setExact(true);
    }

    static Page.GetByRoleOptions named(String name) {
        return new Page.GetByRoleOptions().setName(name).setExact(true);
    }
}
