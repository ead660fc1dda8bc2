package io.serviceregistry.bench.benchmark.load;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.node.testkit.ReleasedNames;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class LoadReportTest {
    @Test
    void everyReleasedKeyOfTheJsonIsWritten() throws Exception {
        LoadResult result = new LoadResult(1, 2, 3, 4, new Histogram(3), Map.of("OVERLOADED", 1L));
        SortedSet<String> today = new TreeSet<>();
        ReleasedNames.addKeys("load: ", new ObjectMapper().readTree(new LoadReport("register", result).json()), today);
        ReleasedNames.assertKept("json-of-loads.txt", today);
    }
}
