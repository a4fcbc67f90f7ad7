"""The http input on the paginators of Django REST framework."""

import contextlib
import threading
import wsgiref.simple_server

import bridge
import django
import listings
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import connection, models
from django.urls import path
from listings import poll, rows

settings.configure(
    ALLOWED_HOSTS=["127.0.0.1"],
    ROOT_URLCONF=__name__,
    SECRET_KEY="test",
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "file:shop?mode=memory&cache=shared"}},
    REST_FRAMEWORK={"PAGE_SIZE": 3, "UNAUTHENTICATED_USER": None, "DEFAULT_AUTHENTICATION_CLASSES": []},
)
django.setup()

from rest_framework import generics, pagination, serializers  # noqa: E402 (it reads the settings)


class Product(models.Model):
    class Meta:
        app_label = "shop"


class ProductSerializer(serializers.Serializer):
    id = serializers.IntegerField()


class ById(pagination.CursorPagination):
    ordering = "id"


class Products(generics.ListAPIView):
    queryset = Product.objects.order_by("id")
    serializer_class = ProductSerializer


class QuietHandler(wsgiref.simple_server.WSGIRequestHandler):
    def log_message(self, *_):
        pass


urlpatterns = [
    path("pages", Products.as_view(pagination_class=pagination.PageNumberPagination)),
    path("offsets", Products.as_view(pagination_class=pagination.LimitOffsetPagination)),
    path("cursors", Products.as_view(pagination_class=ById)),
]


@contextlib.contextmanager
def shop():
    with connection.schema_editor() as editor:
        editor.create_model(Product)
    with wsgiref.simple_server.make_server("127.0.0.1", 0, get_wsgi_application(), handler_class=QuietHandler) as server:
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()


class Paginators(listings.Case):
    def test_each_paginator_is_read_and_resumed(self):
        url = self.enterContext(shop())
        cursors = {name: {"next_url": "/next"} for name in ("pages", "offsets", "cursors")}
        cursors["pages?page={cursor}"] = {"page": True, "has_more": "/next"}
        cursors["offsets?offset={cursor}&limit=4"] = {}
        for added in (rows(7), rows(14)[7:]):
            Product.objects.bulk_create(Product(**row) for row in added)
            for target, cursor in cursors.items():
                pages = {"items": "/results", "cursor": cursor, "group": target, "on_end": "follow"}
                self.assertEqual(self.read(poll(url + target, pages)), added, target)


if __name__ == "__main__":
    bridge.main()
