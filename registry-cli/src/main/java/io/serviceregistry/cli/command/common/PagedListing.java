package io.serviceregistry.cli.command.common;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.text.ServiceFormatter;
import io.serviceregistry.client.AnswerHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The items of all pages of a paginated result.
 *
 * @param header the response header of the last page
 */
public record PagedListing<T>(List<T> items, AnswerHeader header) {
    /** The server's maximum page size. */
    public static final int PAGE_SIZE = 1_000;

    /** Fetches every page. {@code fetch} receives a page token, which is empty for the first page. */
    public static <P, T> PagedListing<T> fetchAll(
            Function<String, P> fetch,
            Function<P, List<T>> items,
            Function<P, String> nextToken,
            Function<P, AnswerHeader> header) {
        P page = fetch.apply("");
        List<T> all = new ArrayList<>(items.apply(page));
        while (!nextToken.apply(page).isEmpty()) {
            page = fetch.apply(nextToken.apply(page));
            all.addAll(items.apply(page));
        }
        return new PagedListing<>(all, header.apply(page));
    }

    /** Prints the JSON in JSON mode. Otherwise prints the table, or {@code ifEmpty} if there are no items, and then the footer. */
    public void print(
            CliInvocationContext session, ObjectNode json, Function<List<T>, TextTable> table, String ifEmpty) {
        print(session, json, table, ifEmpty, footer());
    }

    /** Prints the listing with the given footer instead of the default one. */
    public void print(
            CliInvocationContext session,
            ObjectNode json,
            Function<List<T>, TextTable> table,
            String ifEmpty,
            String footer) {
        session.print(json, () -> {
            if (items.isEmpty()) {
                session.terminal().print(ifEmpty);
            } else {
                session.terminal().print(table.apply(items));
            }
            session.terminal().print(footer);
        });
    }

    public String footer() {
        return "revision " + header.revision() + ", from " + ServiceFormatter.source(header);
    }
}
