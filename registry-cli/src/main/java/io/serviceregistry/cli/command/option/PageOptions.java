package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.ServiceQuery;
import picocli.CommandLine.Option;

/** The pagination options {@code --limit} and {@code --page-token}. */
public final class PageOptions {
    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of instances to list. The output includes the total number of matches.")
    private int limit;

    @Option(
            names = "--page-token",
            paramLabel = "TOKEN",
            description = "Fetch the next page, using the next_page_token from the previous JSON output.")
    private String token = "";

    public ServiceQuery applyTo(ServiceQuery query) {
        return query.withLimit(limit).withPageToken(token);
    }
}
