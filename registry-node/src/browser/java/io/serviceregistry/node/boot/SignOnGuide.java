package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The code blocks of the guide to single sign-on, with a test's addresses and directories in place of the examples. */
record SignOnGuide(Map<String, String> replacements) {
    /** Returns the only code block that contains a text. */
    String block(String text) throws IOException {
        List<String> blocks = Pattern.compile("(?ms)^ *```\\w*\n(.*?)^ *```$")
                .matcher(Files.readString(Path.of("../docs/guides/sign-on.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .toList();
        assertThat(blocks).as(text).hasSize(1);
        String block = blocks.get(0);
        for (Map.Entry<String, String> each : replacements.entrySet()) {
            block = block.replace(each.getKey(), each.getValue());
        }
        return block;
    }
}
