package io.serviceregistry.cli.template;

import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.MustacheException;
import com.samskivert.mustache.Template;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.text.ErrorExcerpt;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ViewQuery;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Mustache template and the services that it references. It is validated when parsed, so that errors do not first appear when a service
 * gains its first instance or loses its last.
 */
public final class FileTemplate {
    private static final Pattern SERVICE =
            Pattern.compile("service\\s+(?:([^\\s/~]+)/)?([^\\s/~]+)(?:\\s*(~\\S*))?(?:\\s+(.+))?");
    private static final Pattern SERVICES =
            Pattern.compile("services(?:\\s+([^\\s/~]+)/)?(?:\\s*(~\\S*))?(?:\\s+(.+))?");
    private static final Pattern CLUSTER_OPTION =
            Pattern.compile("~(?:cluster=([^~]+)|failover(?:=([1-9][0-9]{0,4}))?)");
    private static final Pattern PASSING_OPTION = Pattern.compile("~passing(?=~|$)");
    private static final Pattern SERVICE_TAG = Pattern.compile("\\{\\{([#^/])\\s*(services?(?:[\\s~][^}]*)?)}}");
    private static final Set<String> BUILT_IN_NAMES = Set.of(".", "this", "-first", "-last", "-index");

    private static final Mustache.Compiler COMPILER = Mustache.compiler()
            .escapeHTML(false)
            .strictSections(true)
            .nullValue(InstanceTemplateVariables.PLACEHOLDER)
            // {{.}} on a whole instance or endpoint renders as the placeholder.
            .withFormatter(value -> value instanceof Map ? InstanceTemplateVariables.PLACEHOLDER : value.toString());

    private final String source;
    private final Map<String, TemplateSectionQuery> sections = new LinkedHashMap<>();
    private final Set<String> names = new HashSet<>();
    private final Map<String, ServiceTemplateVariables> serviceLists = new HashMap<>();
    private final TemplateLimits limits = new TemplateLimits(this::invalid);
    private final Template template;

    /**
     * Parses and validates a template.
     *
     * @param source the template's name for error messages
     * @param namespace the namespace for sections that do not specify one
     */
    public FileTemplate(String source, String text, String namespace) {
        this.source = source;
        MustacheTagChecker.findGoSyntax(text).ifPresent(foreign -> {
            throw invalid(foreign);
        });
        MustacheTagChecker.findBroken(text, InstanceTemplateVariables::has).ifPresent(broken -> {
            throw invalid(broken);
        });
        limits.checkDepth(text);
        try {
            this.template = COMPILER.withCollector(limits).compile(expandClosingTags(text));
        } catch (MustacheException | IndexOutOfBoundsException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
        template.visit(new TagVisitor(namespace));
        if (sections.isEmpty()) {
            throw invalid("no service is named (expected: a section such as {{#service payments}} or {{#services}})");
        }
        InstanceSpec sample = InstanceSpec.of("default/sample", "1", "http://127.0.0.1:1");
        List.of(
                        TemplateSectionInstances.ofHealthy(List.of()),
                        TemplateSectionInstances.ofHealthy(List.of(sample)),
                        new TemplateSectionInstances(List.of(sample.key()), List.of(), "", false),
                        new TemplateSectionInstances(List.of(sample.key()), List.of(sample), "sample", true))
                .forEach(trial -> render(query -> trial, warning -> {}));
    }

    /** Returns the queries that the template's sections need. */
    public List<TemplateSectionQuery> queries() {
        return List.copyOf(sections.values());
    }

    synchronized String render(
            Function<TemplateSectionQuery, TemplateSectionInstances> selections, Consumer<String> warnings) {
        Map<String, Object> services = new HashMap<>();
        sections.forEach((section, query) -> {
            TemplateSectionInstances selection = selections.apply(query);
            services.put(
                    section,
                    query.view().service().isEmpty()
                            ? serviceLists
                                    .computeIfAbsent(section, absent -> new ServiceTemplateVariables(names))
                                    .of(selection, warnings)
                            : InstanceTemplateVariables.of(selection.healthy(), selection.origin(), names, warnings));
        });
        try {
            StringWriter output = limits.start();
            template.execute(services, output);
            return output.toString();
        } catch (MustacheException.Context e) {
            throw invalid("line " + e.lineNo + ": '" + e.key + "' (expected: within a section "
                    + (e.key.equals(ServiceTemplateVariables.INSTANCES)
                            ? "{{#services}})"
                            : "{{#service NAME}} or {{#instances}})"));
        }
    }

    /** Expands the short closing tags of service sections, because Mustache requires a closing tag to repeat the name and selector. */
    private static String expandClosingTags(String text) {
        Deque<String> open = new ArrayDeque<>();
        return SERVICE_TAG.matcher(text).replaceAll(tag -> {
            if (!tag.group(1).equals("/")) {
                open.push(tag.group(2));
                return "$0";
            }
            String opening = open.poll();
            return opening != null && tag.group(2).strip().equals(opening.split("[\\s~]", 2)[0])
                    ? Matcher.quoteReplacement("{{/" + opening + "}}")
                    : "$0";
        });
    }

    private CliException invalid(String what) {
        return new CliException(CliExitCode.USAGE, "BAD_TEMPLATE", source + ": " + ErrorExcerpt.of(what));
    }

    private final class TagVisitor implements Mustache.Visitor {
        private final String namespace;

        TagVisitor(String namespace) {
            this.namespace = namespace;
        }

        @Override
        public void visitText(String text) {}

        @Override
        public void visitVariable(String name) {
            if (name.equals("tags")
                    || name.equals(ServiceTemplateVariables.INSTANCES)
                    || name.startsWith("endpoint.")) {
                throw invalid("'" + name + "' is not a scalar (expected: a section, such as {{#tags}}{{.}}{{/tags}} or"
                        + " {{#endpoint.admin}}{{port}}{{/endpoint.admin}})");
            }
            recordName(name);
        }

        @Override
        public boolean visitSection(String name) {
            Matcher service = SERVICE.matcher(name);
            Matcher all = SERVICES.matcher(name);
            if (all.matches()) {
                sections.put(name, query(all.group(1), "", all.group(2), all.group(3)));
            } else if (service.matches()) {
                sections.put(name, query(service.group(1), service.group(2), service.group(3), service.group(4)));
            } else if (!name.equals(ServiceTemplateVariables.INSTANCES)) {
                recordName(name);
            }
            return true;
        }

        @Override
        public boolean visitInvertedSection(String name) {
            return visitSection(name);
        }

        @Override
        public boolean visitInclude(String name) {
            throw invalid("'" + name + "' is a partial (expected: a self-contained template)");
        }

        @Override
        public boolean visitParent(String name) {
            return visitInclude(name);
        }

        @Override
        public boolean visitBlock(String name) {
            return visitInclude(name);
        }

        private TemplateSectionQuery query(
                @Nullable String ownNamespace, String service, @Nullable String option, @Nullable String selector) {
            ViewQuery view = ViewQuery.of(service)
                    .inNamespace(Objects.requireNonNullElse(ownNamespace, namespace))
                    .withSelector(Objects.requireNonNullElse(selector, ""));
            String options = Objects.requireNonNullElse(option, "");
            String others = PASSING_OPTION.matcher(options).replaceFirst("");
            return new TemplateSectionQuery(
                    others.equals(options) ? view : view.withPassingOnly(),
                    others.isEmpty() ? ClusterChoice.DEFAULT : cluster(others, service));
        }

        private ClusterChoice cluster(String option, String service) {
            Matcher parts = CLUSTER_OPTION.matcher(option);
            if (!parts.matches()) {
                throw invalid("'" + option
                        + "' (expected: one of ~cluster=NAME, ~failover and ~failover=N, and optionally ~passing)");
            }
            if (parts.group(1) != null) {
                return ClusterChoice.named(parts.group(1));
            }
            if (service.isEmpty()) {
                throw invalid("'services " + option + "' (expected: 'service NAME" + option
                        + "', because failover applies to one service)");
            }
            return ClusterChoice.failover(Integer.parseInt(Objects.requireNonNullElse(parts.group(2), "1")));
        }

        private void recordName(String name) {
            if (InstanceTemplateVariables.has(name)) {
                names.add(name);
            } else if (!BUILT_IN_NAMES.contains(name)) {
                throw invalid("'" + name + "' (expected: a section 'service NAME' or 'services', and within it "
                        + InstanceTemplateVariables.NAMES + ')');
            }
        }
    }
}
