"""The settings with which confluent-kafka reaches a secured cluster."""
from __future__ import annotations

import os
import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

# An attached cluster reveals no login, and any other only that of the alphabetically first user. These patterns
# search the arguments, which are joined with NUL.
_USER = re.compile(r"--sasl-user[\0=]([^:\0]*):([^\0]*)")
_MECHANISMS = re.compile(r"(?:--sasl-mechanisms[\0=]|sasl\.enabled\.mechanisms=)([^\0]*)")
_FOREIGN_AUTHORITY = re.compile("--tls-ca|tlsTrustCertsFilePath=")


def security_settings(addresses: Mapping[str, Any], arguments: Sequence[str], own: Collection[str]) -> dict[str, str]:
    """`own` names the caller's settings. A certificate or a token source among them replaces the default one."""
    protocol = addresses.get("security_protocol")
    if protocol is None:
        return {}
    words = "\0".join(arguments)
    config = {"security.protocol": protocol}
    # The file of an attached cluster may be on another machine.
    if os.path.exists(addresses.get("tls_ca", "")):
        config["ssl.ca.location"] = addresses["tls_ca"]
    has_certificate = any(name.startswith(("ssl.key", "ssl.certificate")) for name in own)
    if "tls_client" in addresses and not has_certificate and not _FOREIGN_AUTHORITY.search(words):
        config["ssl.certificate.location"] = config["ssl.key.location"] = addresses["tls_client"]
    given = _USER.search(words)
    user, password = given.groups() if given else (addresses.get("sasl_username"), addresses.get("sasl_password", ""))
    if not protocol.startswith("SASL"):
        return config
    if user is None:
        # The mechanisms of an attached cluster are unknown, and librdkafka's default, GSSAPI, is never among them.
        return {**config, "sasl.mechanism": "PLAIN"} if "sasl.username" in own else config

    enabled = _MECHANISMS.search(words)
    mechanisms = addresses.get("sasl_mechanism", enabled[1] if enabled else "PLAIN")
    if with_password := re.search(r"PLAIN|SCRAM-SHA-\d+", mechanisms):
        return {**config, "sasl.mechanism": with_password[0], "sasl.username": user, "sasl.password": password}
    config["sasl.mechanism"] = "OAUTHBEARER"
    if "oauth_token_url" in addresses and not {"oauth_cb", "enable.sasl.oauthbearer.unsecure.jwt"} & set(own):
        config.update({"sasl.oauthbearer.method": "oidc", "sasl.oauthbearer.client.id": user,
                       "sasl.oauthbearer.client.secret": password,
                       "sasl.oauthbearer.token.endpoint.url": addresses["oauth_token_url"]})
        if "ssl.ca.location" in config and addresses["oauth_token_url"].startswith("https:"):
            config["https.ca.location"] = config["ssl.ca.location"]
    return config
