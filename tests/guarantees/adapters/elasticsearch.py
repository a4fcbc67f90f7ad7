"""Elasticsearch, in the long run only."""

import search_servers

from adapters import opensearch


def serve(link):
    return opensearch.behind_gateway(link, search_servers.Elasticsearch())


class Index(opensearch.Index):
    pass
