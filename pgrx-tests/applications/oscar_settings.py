import warnings

import oscar
from oscar.defaults import *  # noqa: F403
from shared_settings import *  # noqa: F403

INSTALLED_APPS = [*oscar.INSTALLED_APPS, "sorl.thumbnail", "django_community_core"]
HAYSTACK_CONNECTIONS = {"default": {"ENGINE": "haystack.backends.simple_backend.SimpleEngine"}}
SITE_ID = 1
OSCAR_EAGER_ALERTS = False

# The simple backend has no index, and says so when a product is saved or deleted.
warnings.filterwarnings("ignore", "(update|remove) is not implemented")
