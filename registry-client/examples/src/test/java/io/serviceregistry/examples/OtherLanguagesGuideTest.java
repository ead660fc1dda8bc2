package io.serviceregistry.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.examples.RestClient.Language;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the code in the guide to other languages is quoted from the example clients, which a cluster test runs. */
class OtherLanguagesGuideTest {
    private static final Path GUIDE = Path.of("../../docs/guides/other-languages.md");

    @ParameterizedTest
    @EnumSource
    void eachCodeBlockEqualsConsecutiveLinesOfTheExample(Language language) throws IOException {
        List<String> quotations = Pattern.compile("(?ms)^```" + language.fence() + "$(.*?)^```$")
                .matcher(Files.readString(GUIDE))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(quotations).isNotEmpty();
        assertThat(Files.readString(language.source())).contains(quotations);
    }
}
