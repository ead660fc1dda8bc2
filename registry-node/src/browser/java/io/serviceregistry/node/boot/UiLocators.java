package io.serviceregistry.node.boot;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;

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
