package io.serviceregistry.node.protocol.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the imports between the JavaScript modules of the web UI. */
class UiImportsTest {
    private static final Pattern IMPORT = Pattern.compile("\\b(?:from|import)\\s*\\(?['\"](\\.[^'\"]+)['\"]");

    /** The node generates this module, which imports nothing. */
    private static final String SETTINGS = "settings.js";

    /** In a cycle, whether a module's constants are initialized depends on which module the browser loads first. */
    @Test
    void everyModuleIsReachableWithoutACycle() {
        Set<String> visited = new LinkedHashSet<>(List.of(SETTINGS));
        visit("app.js", new ArrayList<>(), visited);
        visit("signed-out.js", new ArrayList<>(), visited);
        visit("theme.js", new ArrayList<>(), visited);

        assertThat(visited)
                .containsAll(UiRoutes.FILES.stream()
                        .filter(file -> file.endsWith(".js"))
                        .toList());
    }

    private static void visit(String module, List<String> importers, Set<String> visited) {
        assertThat(importers).as("an import cycle through %s", module).doesNotContain(module);
        if (visited.add(module)) {
            importers.add(module);
            IMPORT.matcher(new String(UiFile.read(module).content(), UTF_8))
                    .results()
                    .forEach(found ->
                            visit(URI.create(module).resolve(found.group(1)).toString(), importers, visited));
            importers.remove(module);
        }
    }
}
