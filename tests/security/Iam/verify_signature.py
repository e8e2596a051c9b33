"""Verifies an IAM login with botocore, and prints its host. Arguments: the region, and the login as hex."""

import base64
import json
import sys
from urllib.parse import parse_qsl, urlsplit

from botocore.auth import SigV4QueryAuth  # type: ignore
from botocore.awsrequest import AWSRequest  # type: ignore
from botocore.credentials import Credentials  # type: ignore


def read_url(url: str) -> dict[str, str]:
    parts = urlsplit(url)
    return {name.lower(): value for name, value in parse_qsl(parts.query)} | {"host": parts.netloc}


def read_login(message: str) -> dict[str, str]:
    if message.startswith("{"):
        return dict(json.loads(message))
    token = message.split("Bearer ")[1].rstrip("\x01")
    return read_url(base64.urlsafe_b64decode(token + "==").decode())


def verify(region: str, login: dict[str, str]) -> None:
    signer = SigV4QueryAuth(Credentials("app", "secret", "a+b/c="), "kafka-cluster", region, expires=900)
    request = AWSRequest("GET", f"https://{login['host']}/", params={"Action": "kafka-cluster:Connect"})

    # These are the steps of add_auth, which always takes the current time.
    request.context["timestamp"] = login["x-amz-date"]
    signer._modify_request_before_signing(request)
    signature = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
    expected = read_url(request.url) | {"x-amz-signature": signature}
    assert expected.items() <= login.items(), f"{login} lacks a part of {expected}"
    print(login["host"])


verify(sys.argv[1], read_login(bytes.fromhex(sys.argv[2]).decode()))
