package io.serviceregistry.cli.kubernetes;

import io.serviceregistry.testkit.GeneratedFile;
import io.serviceregistry.testkit.ReferenceTable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class GeneratedBridgeMetricsTest {
    @Test
    void theReferenceListsTheServedGauges() {
        var table = new ReferenceTable("Gauge", "Description");
        String scrape = new KubeBridgeMonitor(KubeFixtures.SETTINGS, line -> {}).metrics();
        Matcher help = Pattern.compile("# HELP (\\w+) (.*)").matcher(scrape);
        help.results().forEach(gauge -> table.row("`" + gauge.group(1) + "`", gauge.group(2)));
        GeneratedFile.checkSection("docs/reference/metrics.md", "bridge", table.toString());
    }
}
