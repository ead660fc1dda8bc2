package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.error.ApiException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Selects one page of instances. A page starts after an instance id, not at an offset, so an instance that stays registered is neither
 * skipped nor repeated if others come and go between requests.
 *
 * @param after the last instance id of the previous page; empty for the first page
 * @param limit the maximum number of instances; 0 for all remaining
 */
public record InstancePager(Supplier<PageTokenCodec> tokens, String after, int limit) {
    /** The index range of a page ({@code to} is exclusive) and the token of the next page, which is empty on the last page. */
    public record Page(int from, int to, String nextToken) {}

    /** Returns the pager for a query. Throws {@link FieldValidationException} if the query is invalid, or {@link ApiException} if its page token is. */
    public static InstancePager forQuery(
            String clusterId, ServiceKey service, InstanceSelectionCriteria criteria, DiscoveryQuery query) {
        // Most lookups have one page, and need no token.
        Supplier<PageTokenCodec> tokens =
                () -> PageTokenCodec.ofInstances(clusterId, service, criteria, query.selector());
        int limit =
                (int) FieldValidator.number("limit", query.part().limit(), 0, InstanceSelectionCriteria.MAX_INSTANCES);
        String token = query.part().token();
        return new InstancePager(tokens, token.isEmpty() ? "" : tokens.get().decode(token), limit);
    }

    /** Returns the requested page of a list of instances, which must be sorted by id. */
    public Page of(List<InstanceView> instances) {
        int from = after.isEmpty() ? 0 : firstAfter(instances);
        int left = instances.size() - from;
        if (limit == 0 || left <= limit) {
            return new Page(from, from + left, "");
        }
        int to = from + limit;
        return new Page(from, to, tokens.get().after(id(instances, to - 1)));
    }

    private int firstAfter(List<InstanceView> instances) {
        int from = 0;
        int to = instances.size();
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (id(instances, middle).compareTo(after) <= 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    private static String id(List<InstanceView> instances, int position) {
        return instances.get(position).instance().key().instanceId();
    }
}
