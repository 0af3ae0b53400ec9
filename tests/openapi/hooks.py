"""Tells schemathesis about rules of /keys/{key} that it cannot derive from openapi.yaml."""

import re

import schemathesis
from schemathesis.core.failures import MalformedJson
from schemathesis.openapi.checks import ContentDeserializationError, RejectedPositiveData


def has_malformed_condition(case):
    """Schemathesis sometimes ignores the pattern of a header, and treats `If-Match: 0` as valid."""
    headers = case.headers or {}
    parameters = case.operation.schema.raw_schema["components"]["parameters"]
    conditions = parameters["IfMatch"], parameters["IfNoneMatch"]
    return any(c["name"] in headers and not re.search(c["schema"]["pattern"], headers[c["name"]]) for c in conditions)


def has_invalid_combination(case):
    """The document says only in words which fields and parameters of a write belong together."""
    query = set(case.query or {})
    fields = set(case.body) if isinstance(case.body, dict) else set()
    expiry = {"lease", "ttl_ms"}
    if case.method == "POST":
        return fields not in ({"add"}, {"add", "ttl_ms"}, {"append"}, {"append_base64"})
    if case.method != "PUT":
        return False
    if "raw" in query:
        return expiry <= query
    return bool(expiry & query) or expiry <= fields or len(fields & {"value", "value_base64"}) != 1


@schemathesis.hook
def filter_failure(context, failure, case, response):
    """Returns False if the supposed failure is documented behavior."""
    if case.path != "/keys/{key}":
        return True
    if isinstance(failure, (MalformedJson, ContentDeserializationError)) and case.method == "GET":
        # With `raw=json`, the response is labelled as JSON, but contains whatever was stored.
        return not (response.status_code == 200 and (case.query or {}).get("raw") == "json")
    if isinstance(failure, RejectedPositiveData) and response.status_code == 400:
        return not (has_malformed_condition(case) or has_invalid_combination(case))
    return True
