package io.serviceregistry.spring;

import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/** A no-op replacement for the instance cache of Spring Cloud LoadBalancer, which live service views make unnecessary. */
final class NoOpLoadBalancerCache extends NoOpCacheManager implements LoadBalancerCacheManager {}
