package io.serviceregistry.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.RequiredPermission.Verdict;
import java.util.List;

/**
 * What a request returns to a token that is limited to the service of one {@link Team}. Each row of a permission table states a scope. In
 * every scope, the token neither sees nor changes the data of other teams.
 */
public enum RequestScope {
    /** The request concerns no team: it is allowed, and its response names no service, whatever the token. */
    NONE,
    /** The request is allowed for the token's service, and denied for another service or namespace. */
    NAMED,
    /** The request succeeds for the token's service, and treats another service or namespace as if it did not exist. */
    HIDDEN,
    /** The response lists only the token's service. The request is denied if it names another namespace. */
    LIST,
    /** Like {@link #LIST}, for a list of incidents, which is empty while all services are healthy. */
    OUTAGES,
    /** The response lists only the token's namespace. */
    NAMESPACES,
    /** The request is denied even for the token's service, because it needs a permission on more than one service. */
    BROAD;

    /** The outcome of a request, and its response or error as text. */
    public record Response(Verdict verdict, boolean successful, String text) {
        public static Response ofHttp(int status, String body) {
            assertThat(status).as(body).isLessThan(500);
            Verdict verdict =
                    status == 401 ? Verdict.UNAUTHENTICATED : status == 403 ? Verdict.DENIED : Verdict.ALLOWED;
            return new Response(verdict, status < 400, status + " " + body);
        }
    }

    /** Sends a request, which is a row's text with its variables replaced. */
    public interface Client {
        Response send(String token, String request) throws Exception;
    }

    /** Sends a request for each team, with a token that has the permission only on the service of {@link TeamData#own}. */
    public void verify(RequiredPermission permission, String template, TeamData data, Client client) throws Exception {
        if (this == OUTAGES) {
            data.startOutage();
        } else {
            data.restore();
        }
        String token = permission.tokenForOneService();
        String own = data.own.expand(template);
        List<String> others = data.others.stream()
                .filter(team -> team.canBeNamedBy(template))
                .map(team -> team.expand(template))
                .filter(request -> !request.equals(own))
                .toList();
        if (this == NAMED || this == HIDDEN) {
            assertThat(others).as("requests for other teams").isNotEmpty();
        }
        // A row cannot pass because the node has no data for it, or because it claims to return none.
        // These requests come first, so that the caches hold the unfiltered responses.
        if (this == LIST || this == OUTAGES || this == NAMESPACES) {
            assertThat(client.send(TeamData.ROOT, own).text()).as("unfiltered").containsPattern(Team.FOREIGN);
        } else if (this == NONE) {
            assertThat(client.send(TeamData.ROOT, own).text()).as("unfiltered").doesNotContainPattern(Team.FOREIGN);
        }
        List<?> before = data.stateOfOthers();

        for (String request : others) {
            verifyOther(request, client.send(token, request));
        }
        verifyOwn(own, client.send(token, own));

        assertThat(data.stateOfOthers()).as("the data of other teams").isEqualTo(before);
    }

    private void verifyOther(String request, Response response) {
        assertThat(response.verdict())
                .as("%s: %s", request, response.text())
                .isEqualTo(this == HIDDEN ? Verdict.ALLOWED : Verdict.DENIED);
        // An error may repeat the names in the request.
        if (response.successful() || !Team.FOREIGN.matcher(request).find()) {
            assertThat(response.text()).as(request).doesNotContainPattern(Team.FOREIGN);
        }
    }

    private void verifyOwn(String request, Response response) {
        assertThat(response.text()).as(request).doesNotContainPattern(Team.FOREIGN);
        assertThat(response.verdict())
                .as("%s: %s", request, response.text())
                .isEqualTo(this == BROAD ? Verdict.DENIED : Verdict.ALLOWED);
        if (this != BROAD && this != NAMED) {
            assertThat(response.successful())
                    .as("%s: %s", request, response.text())
                    .isTrue();
        }
        if (this == LIST || this == OUTAGES) {
            assertThat(response.text()).as(request).containsIgnoringCase(Team.OWN);
        } else if (this == NAMESPACES) {
            assertThat(response.text()).as(request).contains("default");
        }
    }
}
