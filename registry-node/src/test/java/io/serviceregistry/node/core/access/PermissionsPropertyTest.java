package io.serviceregistry.node.core.access;

import static io.serviceregistry.node.testkit.AuthFixtures.ADDRESS;
import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Compares permission checks with a trivial reference implementation. */
class PermissionsPropertyTest {
    private static final List<String> NAMES = List.of("", "f", "foo", "Foo", "foobar", "föö", "bar");
    private static final List<String> CALLERS =
            List.of("jwt:foo", "jwt:foo:bar", "jwt:foobar", "spiffe://p/ci", "spiffe://p/ci/a", "spiffe://p/cinema/a");
    private static final List<String> GRANTED = Stream.concat(
                    CALLERS.stream(), Stream.of("anonymous", "jwt:*", "jwt:foo:*", "spiffe://p/ci/*", "spiffe://q/*"))
            .toList();

    @Test
    void permissionsAreTheUnionOfTheRulesOfAllPrincipalNames() {
        SeededProperty.check(PermissionsPropertyTest.class, 20, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Set<Boolean> results = new TreeSet<>();
            for (int i = 0; i < 500; i++) {
                AccessPolicy access = access(random);
                List<String> names = Stream.generate(() -> oneOf(CALLERS, random))
                        .limit(random.nextInt(3))
                        .toList();
                AccessVerb verb = oneOf(List.of(AccessVerb.values()), random);
                ServiceKey service = new ServiceKey(oneOf(NAMES, random), oneOf(NAMES, random));

                boolean allowed = access.permissionsOf(new CallerIdentity(names, "", "", ADDRESS))
                        .orElseThrow()
                        .allows(RequiredPermission.of(verb, service));

                assertThat(allowed)
                        .as("%s %s %s in %s", names, verb, service, access)
                        .isEqualTo(reference(access, names, verb, service));
                results.add(allowed);
            }
            assertThat(results).hasSize(2);
        });
    }

    private static boolean reference(AccessPolicy access, List<String> names, AccessVerb verb, ServiceKey service) {
        return access.grants().values().stream()
                .filter(grant -> grant.principal().equals("anonymous")
                        || names.stream().anyMatch(name -> matches(grant.principal(), name)))
                .flatMap(grant -> grant.rules().stream())
                .anyMatch(rule -> rule.verbs().contains(verb)
                        && matches(rule.namespace(), service.namespace())
                        && matches(rule.service(), service.service()));
    }

    private static boolean matches(String pattern, String name) {
        return name.matches(pattern.replace("*", ".*"));
    }

    private static AccessPolicy access(SplittableRandom random) {
        TreePMap<String, Grant> grants = TreePMap.empty();
        for (int i = 0; i < 6; i++) {
            String who = oneOf(GRANTED, random);
            List<AccessRule> rules = Stream.generate(() -> new AccessRule(
                            List.of(oneOf(List.of(AccessVerb.values()), random)), pattern(random), pattern(random)))
                    .limit(random.nextInt(20))
                    .toList();
            grants = grants.plus(who, new Grant(who, rules, "", Grant.NEVER, ""));
        }
        return new AccessPolicy(true, 1, grants);
    }

    private static String pattern(SplittableRandom random) {
        return oneOf(NAMES, random) + (random.nextBoolean() ? "*" : "");
    }

    private static <T> T oneOf(List<T> values, SplittableRandom random) {
        return values.get(random.nextInt(values.size()));
    }
}
