package io.serviceregistry.client;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Iterates over the items of a paginated result, fetching the next page when the current one is exhausted. Not thread-safe.
 *
 * @param <P> the page type
 * @param <T> the item type
 */
final class PagedIterator<P, T> implements Iterator<T> {
    private final Function<String, P> fetch;
    private final Function<P, List<T>> items;
    private final Function<P, String> nextToken;
    private Iterator<T> page = Collections.emptyIterator();
    private String token;
    private boolean morePages = true;

    /** Creates an iterator that calls {@code fetch} with a page token to load each page. The last page has an empty next token. */
    PagedIterator(
            String firstToken, Function<String, P> fetch, Function<P, List<T>> items, Function<P, String> nextToken) {
        this.token = firstToken;
        this.fetch = fetch;
        this.items = items;
        this.nextToken = nextToken;
    }

    Stream<T> stream() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(this, 0), false);
    }

    @Override
    public boolean hasNext() {
        while (!page.hasNext() && morePages) {
            P fetched = fetch.apply(token);
            page = items.apply(fetched).iterator();
            token = nextToken.apply(fetched);
            morePages = !token.isEmpty();
        }
        return page.hasNext();
    }

    @Override
    public T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.next();
    }
}
