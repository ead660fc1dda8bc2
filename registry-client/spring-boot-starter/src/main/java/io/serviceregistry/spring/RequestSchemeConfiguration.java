package io.serviceregistry.spring;

import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.support.HttpRequestWrapper;
import org.springframework.web.reactive.function.client.ClientRequest;

/**
 * Sends a load-balanced call to {@code lb://service} with HTTP. Spring keeps the caller's scheme for a plaintext instance, which
 * {@linkplain DiscoveredInstance#getScheme names none}, even if no HTTP client knows that scheme.
 */
@Configuration(proxyBeanMethods = false)
class RequestSchemeConfiguration {
    private static final Set<String> KEPT_SCHEMES = Set.of("http", "https", "wss");

    /** Returns the URI to send a request to, or empty if it needs no change. */
    private static Optional<URI> findHttpUri(URI uri, ServiceInstance instance) {
        String scheme = uri.getScheme();
        return instance instanceof DiscoveredInstance
                        && instance.getScheme() == null
                        && scheme != null
                        && !KEPT_SCHEMES.contains(scheme.toLowerCase(Locale.ROOT))
                ? Optional.of(URI.create("http" + uri.toString().substring(scheme.length())))
                : Optional.empty();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({LoadBalancerRequestTransformer.class, HttpRequest.class})
    static class ForBlockingClients {

        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        LoadBalancerRequestTransformer registryRequestScheme() {
            return (request, instance) -> findHttpUri(request.getURI(), instance)
                    .<HttpRequest>map(uri -> new HttpRequestWrapper(request) {
                        @Override
                        public URI getURI() {
                            return uri;
                        }
                    })
                    .orElse(request);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({LoadBalancerClientRequestTransformer.class, ClientRequest.class})
    static class ForWebClient {

        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        LoadBalancerClientRequestTransformer registryClientRequestScheme() {
            return (request, instance) -> findHttpUri(request.url(), instance)
                    .map(uri -> ClientRequest.from(request).url(uri).build())
                    .orElse(request);
        }
    }
}
