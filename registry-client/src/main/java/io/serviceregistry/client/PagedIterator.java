package io.serviceregistry.client;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the items of a paginated result, fetching the next page when the current one is exhausted. Not thread-safe.
 *
 * @param <P> the page type
 * @param <T> the item type
 */
abstract class PagedIterator<P, T> implements Iterator<T> {

    private final String firstToken;
    private final Function<String, P> fetch;
    private @Nullable P page;
    private int next;

    /** Creates an iterator that calls {@code fetch} with a page token to load each page. */
    PagedIterator(String firstToken, Function<String, P> fetch) {
        this.firstToken = firstToken;
        this.fetch = fetch;
    }

    abstract List<T> contents(P page);

    /** Returns the token of the next page, or an empty string if {@code page} is the last. */
    abstract String nextToken(P page);

    @Override
    public final boolean hasNext() {
        P current = page == null ? fetchPage(firstToken) : page;
        while (next >= contents(current).size() && !nextToken(current).isEmpty()) {
            current = fetchPage(nextToken(current));
        }
        return next < contents(current).size();
    }

    @Override
    public final T next() {
        if (!hasNext() || page == null) {
            throw new NoSuchElementException();
        }
        return contents(page).get(next++);
    }

    private P fetchPage(String token) {
        P fetched = fetch.apply(token);
        page = fetched;
        next = 0;
        return fetched;
    }
}
