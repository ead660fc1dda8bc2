package io.serviceregistry.client;

import java.util.List;
import java.util.function.Function;

/** Iterates over the services of a namespace across all result pages. */
final class ServiceIterator extends PagedIterator<ServicePage, ServiceSummary> {

    ServiceIterator(ServicesQuery query, Function<ServicesQuery, ServicePage> fetch) {
        super(query.pageToken(), token -> fetch.apply(query.withPageToken(token)));
    }

    @Override
    List<ServiceSummary> contents(ServicePage page) {
        return page.services();
    }

    @Override
    String nextToken(ServicePage page) {
        return page.nextPageToken();
    }
}
