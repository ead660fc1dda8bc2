"""The intended differences from Eureka. The reference page shows this list: run .ci/generate after a change."""
from comparison.differences import ORDER, Intended

INTENDED = [
    Intended(
        "Timestamps",
        "Come from the server's clock. Each heartbeat changes `lastRenewalTimestamp`.",
        "`lastRenewalTimestamp`, `serviceUpTimestamp` and `lastUpdatedTimestamp` are the time of the registration.",
        lambda at: at.is_at("(registration|lastRenewal|serviceUp|lastUpdated)Timestamp"),
    ),
    Intended(
        "`versions__delta`",
        "1, or a counter of deltas.",
        "The revision of the catalog.",
        lambda at: at.field == "versions__delta",
    ),
    Intended("Order", "Not defined.", "By application and instance id.", lambda at: at.field == ORDER),
    Intended(
        "Error bodies",
        "Text, or Spring's error page.",
        "See [errors](#errors).",
        lambda at: at.path in (("error",), ("body",)) and at.row["status"] >= 400,
    ),
    Intended(
        "Empty `metadata` in JSON",
        "Has an entry `@class`.",
        "Is empty.",
        lambda at: at.is_at("metadata.@class"),
    ),
    Intended(
        "`actionType` after a repeated registration or new metadata",
        "`ADDED`",
        "`ADDED` or `MODIFIED`, which clients treat alike.",
        lambda at: at.field == "actionType" and {at.real, at.ours} == {"ADDED", "MODIFIED"},
    ),
    Intended(
        "`PUT …/status` with the current status",
        "Does nothing.",
        "Sets the override, as it does with any other status.",
        None,
    ),
]
