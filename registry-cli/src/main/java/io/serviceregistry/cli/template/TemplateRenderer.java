package io.serviceregistry.cli.template;

import io.serviceregistry.client.ServiceSnapshot;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Renders all template files from the current service views. Not thread-safe. */
public final class TemplateRenderer {
    private final Map<Path, FileTemplate> templates;
    private final Function<TemplateSectionQuery, ServiceSnapshot> views;
    private final Predicate<TemplateSectionQuery> isStale;
    private final Consumer<String> warnings;
    private Set<String> warned = Set.of();
    private Map<TemplateSectionQuery, ServiceSnapshot> rendered = Map.of();
    private Set<TemplateSectionQuery> renderedStale = Set.of();
    private Map<Path, String> texts = Map.of();

    /** Creates a renderer for {@code templates}, keyed by output file. Each warning is reported only once while its cause persists. */
    public TemplateRenderer(
            Map<Path, FileTemplate> templates,
            Function<TemplateSectionQuery, ServiceSnapshot> views,
            Predicate<TemplateSectionQuery> isStale,
            Consumer<String> warnings) {
        this.templates = templates;
        this.views = views;
        this.isStale = isStale;
        this.warnings = warnings;
    }

    /** Returns the rendered text of each file, or empty until every view has synced once. Views keep their data during later outages. */
    public Optional<Map<Path, String>> tryRender() {
        Map<TemplateSectionQuery, ServiceSnapshot> known = new HashMap<>();
        templates
                .values()
                .forEach(template -> template.queries().forEach(query -> known.computeIfAbsent(query, views)));
        if (known.values().stream().anyMatch(snapshot -> snapshot.source() == ServiceSnapshot.Source.NONE)) {
            return Optional.empty();
        }
        Set<TemplateSectionQuery> stale =
                known.keySet().stream().filter(isStale).collect(Collectors.toSet());
        if (!known.equals(rendered)
                || !stale.equals(renderedStale)) { // cheap: an unchanged snapshot is the same object
            Map<Path, String> output = new LinkedHashMap<>();
            Set<String> current = new LinkedHashSet<>();
            Function<TemplateSectionQuery, TemplateSectionInstances> sections = query -> TemplateSectionInstances.of(
                    Objects.requireNonNull(known.get(query)), query.view().passingOnly(), stale.contains(query));
            templates.forEach((file, template) -> output.put(file, template.render(sections, current::add)));
            current.stream().filter(warning -> !warned.contains(warning)).forEach(warnings);
            warned = current;
            texts = output;
            rendered = known;
            renderedStale = stale;
        }
        return Optional.of(texts);
    }
}
