package io.serviceregistry.cli.command.common;

import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListGrantsResponse;

/** Lists the grants of a cluster. */
public final class GrantListing {

    private GrantListing() {}

    /** Fetches all pages. The grants are sorted by principal. */
    public static PagedListing<Grant> fetchAll(AdminCalls admin, ReadOptions read) {
        var request = ListGrantsRequest.newBuilder().setRead(AdminCalls.readOptions(read));
        return PagedListing.fetchAll(
                token -> admin.call(
                        AccessServiceGrpc.getListGrantsMethod(),
                        request.setPageToken(token).build()),
                ListGrantsResponse::getGrantsList,
                ListGrantsResponse::getNextPageToken,
                page -> AdminCalls.header(page.getHeader()));
    }
}
