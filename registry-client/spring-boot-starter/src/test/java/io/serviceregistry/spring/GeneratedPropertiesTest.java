package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.testkit.GeneratedFile;
import io.serviceregistry.testkit.ReferenceTable;
import io.serviceregistry.testkit.SourceComments;
import java.io.IOException;
import java.lang.reflect.Parameter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.ResolvableType;

/** Reads the records instead of Spring's configuration metadata, which omits the properties inside maps. */
class GeneratedPropertiesTest {
    private final ReferenceTable table = new ReferenceTable("Property", "Default", "Description");

    @Test
    void theReferenceListsTheDeclaredProperties() throws IOException {
        add("serviceregistry", ServiceRegistryProperties.class);
        add("serviceregistry.election", ElectionProperties.class);
        GeneratedFile.checkSection("docs/guides/spring.md", "properties", table.toString());
    }

    private void add(String prefix, Class<?> type) throws IOException {
        String comment = SourceComments.of(type, type.getSimpleName());
        for (Parameter property : type.getDeclaredConstructors()[0].getParameters()) {
            String name = prefix + "." + DataObjectPropertyName.toDashedForm(property.getName());
            if (property.getType().isRecord()) {
                add(name, property.getType());
                continue;
            }
            Matcher description =
                    Pattern.compile("@param " + property.getName() + " ([^@]+)").matcher(comment);
            assertThat(description.find()).as("%s has a @param comment", name).isTrue();
            DefaultValue declared = property.getAnnotation(DefaultValue.class);
            String value = declared == null ? "" : String.join("`, `", declared.value());
            table.row("`" + name + "`", value.isEmpty() ? "" : "`" + value + "`", description.group(1));
            Class<?> mapValue =
                    ResolvableType.forType(property.getParameterizedType()).resolveGeneric(1);
            if (mapValue != null && mapValue.isRecord()) {
                add(name + ".NAME", mapValue);
            }
        }
    }
}
