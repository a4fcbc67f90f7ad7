"""The http_bulk input on a listing with offsets."""

import listings
from adapters.http import Service
from endpoint import NotApplicable


class Offsets(Service):
    input_row = 'http_bulk: {url: "http://h", read: {path: "/{cursor}"}}'
    is_main = can_drain = True
    expire = recreate = restore = NotApplicable("a listing does not report that its offsets have moved")

    def input(self):
        read = {"path": "/?from={cursor}", "payload": "", "poll_interval": "50ms"}
        return {"http_bulk": self.config(read=read)["http"]}

    def respond(self, request):
        start = int(listings.query(request.seen)["from"])
        request.reply(*listings.page(self.events[start : start + 37]))
