package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import java.util.OptionalLong;

/** The {@code x-registry-age-millis} response header, which reports how stale the result of a local read may be. */
public final class StalenessHeader {
    private static final String NAME = "x-registry-age-millis";

    private StalenessHeader() {}

    /** Returns the response with the age of the view as a header, or unchanged if the view has no age. */
    public static HttpResponse addTo(HttpResponse response, AuthorizedReadView from) {
        OptionalLong age = from.ageMillis();
        return age.isEmpty()
                ? response
                : response.mapHeaders(headers -> headers.withMutations(more -> more.setLong(NAME, age.getAsLong())));
    }
}
