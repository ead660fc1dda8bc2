package io.serviceregistry.cli.template;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ViewQuery;

/** The instances that one section of a template selects. An empty service name means all services of the namespace. */
public record TemplateSectionQuery(ViewQuery view, ClusterChoice cluster) {}
