package io.serviceregistry.node.api.view;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One page of a list, and the view from which it was read. {@code nextPageToken} is empty on the last page. */
public record ResultPage<T>(AuthorizedReadView from, List<T> items, String nextPageToken) {
    /**
     * Returns the first items of a stream as a page.
     *
     * @param fits called with each item in order; returns false if the page is full without it
     * @param tokenAfter returns the token of the page that follows an item
     */
    public static <T> ResultPage<T> of(
            AuthorizedReadView from, Stream<T> all, int size, Predicate<T> fits, Function<T, String> tokenAfter) {
        List<T> items = new ArrayList<>();
        for (Iterator<T> rest = all.iterator(); rest.hasNext(); ) {
            T next = rest.next();
            if (items.size() == size || (!fits.test(next) && !items.isEmpty())) {
                return new ResultPage<>(from, items, tokenAfter.apply(items.get(items.size() - 1)));
            }
            items.add(next);
        }
        return new ResultPage<>(from, items, "");
    }

    /** Like {@link #of}, for items of any size. Rejects an empty page if the node cannot know that the list is empty. */
    public static <T> ResultPage<T> first(
            AuthorizedReadView from, Stream<T> all, int size, Function<T, String> tokenAfter) {
        ResultPage<T> page = of(from, all, size, item -> true, tokenAfter);
        from.requireKnown(() -> !page.items().isEmpty());
        return page;
    }

    /** Returns the converted items. */
    public <R> List<R> map(Function<T, R> mapper) {
        return items.stream().map(mapper).toList();
    }
}
