package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.serviceregistry.client.internal.DefaultNamespace;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests keys that name no namespace. */
class InstanceKeyTest {
    private static final InstanceKey PLAIN = InstanceKey.of("web", "1");
    private static final InstanceKey IN_DEFAULT = InstanceKey.of("default/web", "1");

    @Test
    void aKeyWithoutANamespaceEqualsTheKeyThatTheRegistryReturnsForDefault() {
        assertThat(PLAIN).isEqualTo(IN_DEFAULT).hasSameHashCodeAs(IN_DEFAULT).isEqualByComparingTo(IN_DEFAULT);
        assertThat(PLAIN).isNotEqualTo(InstanceKey.of("shop/web", "1"));
    }

    @Test
    void onlyAKeyWithoutANamespaceTakesThatOfTheClient() {
        DefaultNamespace shop = new DefaultNamespace("shop");

        assertThat(shop.resolve(PLAIN)).hasToString("shop/web/1");
        assertThat(shop.resolve(IN_DEFAULT)).hasToString("default/web/1");
        assertThat(new DefaultNamespace("default")
                        .resolve(InstanceSpec.of(PLAIN))
                        .key()
                        .namespace())
                .isEqualTo("default");
    }

    @Test
    void aSpecKeepsItsExclusiveTagsInTheNamespaceOfTheClient() {
        InstanceSpec claimant = InstanceSpec.of(PLAIN).withExclusiveTags(Set.of("primary"));

        assertThat(new DefaultNamespace("shop").resolve(claimant).exclusiveTags())
                .containsExactly("primary");
    }

    @Test
    void rejectsANameWithSeveralNamespaces() {
        assertThatIllegalArgumentException().isThrownBy(() -> InstanceKey.of("a/b/web", "1"));
    }
}
