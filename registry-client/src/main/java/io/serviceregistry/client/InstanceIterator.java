package io.serviceregistry.client;

import java.util.List;
import java.util.function.Function;

/** Iterates over the instances of a service across all result pages. */
final class InstanceIterator extends PagedIterator<ServiceInstances, Instance> {

    /** The page size if the query has no limit. Such a page has a few hundred kilobytes. */
    static final int DEFAULT_LIMIT = 1_000;

    InstanceIterator(ServiceQuery query, Function<ServiceQuery, ServiceInstances> fetch) {
        super(query.page().token(), token -> fetch.apply(limited(query).withPageToken(token)));
    }

    @Override
    List<Instance> contents(ServiceInstances page) {
        return page.instances();
    }

    @Override
    String nextToken(ServiceInstances page) {
        return page.nextPageToken();
    }

    private static ServiceQuery limited(ServiceQuery query) {
        return query.page().limit() == 0 ? query.withLimit(DEFAULT_LIMIT) : query;
    }
}
